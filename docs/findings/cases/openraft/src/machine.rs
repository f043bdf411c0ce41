//! The state machine. It is kept in memory, and its latest snapshot in a file.

use crate::{StorageResult, Types};
use openraft::storage::RaftStateMachine;
use openraft::{BasicNode, Entry, EntryPayload, LogId, RaftSnapshotBuilder, Snapshot, SnapshotMeta, StoredMembership};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Cursor, Write};
use std::sync::{Arc, Mutex};

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct State {
    pub meta: SnapshotMeta<u64, BasicNode>,
    pub lists: BTreeMap<String, Vec<u64>>,
    /// A checksum of all applied commands.
    pub digest: u32,
}

impl State {
    fn to_snapshot(&self) -> Snapshot<Types> {
        Snapshot { meta: self.meta.clone(), snapshot: Box::new(Cursor::new(serde_json::to_vec(self).unwrap())) }
    }

    fn append(&mut self, command: &str) {
        let (key, element) = command.split_once('/').unwrap();
        self.lists.entry(key.into()).or_default().push(element.parse().unwrap());
        self.digest = crc32fast::hash(format!("{} {command}", self.digest).as_bytes());
    }
}

#[derive(Clone)]
pub struct SnapshotFile(Arc<tokio::sync::Mutex<Option<State>>>);

impl SnapshotFile {
    pub async fn covers(&self, id: LogId<u64>) -> bool {
        self.0.lock().await.as_ref().is_some_and(|state| state.meta.last_log_id >= Some(id))
    }

    async fn save(&self, state: State) {
        let mut current = self.0.clone().lock_owned().await;
        // A slow builder must not replace a later snapshot from the leader.
        if current.as_ref().is_some_and(|current| current.meta.last_log_id >= state.meta.last_log_id) {
            return;
        }
        crate::blocking(move || {
            let mut file = File::create("snapshot.new")?;
            file.write_all(&serde_json::to_vec(&state)?)?;
            file.sync_all()?;
            fs::rename("snapshot.new", "snapshot")?;
            File::open(".")?.sync_all()?;
            crate::report(format!("saved the snapshot {}", state.meta.last_log_id.unwrap()));
            *current = Some(state);
            Ok(())
        })
        .await
    }
}

pub struct Builder {
    state: State,
    file: SnapshotFile,
}

impl RaftSnapshotBuilder<Types> for Builder {
    async fn build_snapshot(&mut self) -> StorageResult<Snapshot<Types>> {
        self.state.meta.snapshot_id = self.state.meta.last_log_id.unwrap().to_string();
        self.file.save(self.state.clone()).await;
        Ok(self.state.to_snapshot())
    }
}

#[derive(Clone)]
pub struct Machine {
    pub state: Arc<Mutex<State>>,
    pub file: SnapshotFile,
}

impl Machine {
    pub fn open() -> io::Result<Self> {
        // After a kill, the last rename may not be durable yet.
        File::open(".")?.sync_all()?;
        let snapshot: Option<State> = match fs::read("snapshot") {
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            bytes => Some(serde_json::from_slice(&bytes?)?),
        };
        Ok(Self {
            state: Arc::new(Mutex::new(snapshot.clone().unwrap_or_default())),
            file: SnapshotFile(Arc::new(snapshot.into())),
        })
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> StorageResult<(Option<LogId<u64>>, StoredMembership<u64, BasicNode>)> {
        let meta = self.state.lock().unwrap().meta.clone();
        Ok((meta.last_log_id, meta.last_membership))
    }

    async fn apply<I: IntoIterator<Item = Entry<Types>> + Send>(&mut self, entries: I) -> StorageResult<Vec<()>> {
        let mut responses = Vec::new();
        for entry in entries {
            let mut state = self.state.lock().unwrap();
            let id = Some(entry.log_id);
            state.meta.last_log_id = id;
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(command) => state.append(&command),
                EntryPayload::Membership(members) => state.meta.last_membership = StoredMembership::new(id, members),
            }
            responses.push(());
        }
        Ok(responses)
    }

    async fn begin_receiving_snapshot(&mut self) -> StorageResult<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        Builder { state: self.state.lock().unwrap().clone(), file: self.file.clone() }
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta<u64, BasicNode>,
        data: Box<Cursor<Vec<u8>>>,
    ) -> StorageResult<()> {
        let state: State = serde_json::from_slice(data.get_ref()).unwrap();
        crate::report(format!("installing the snapshot {}", meta.last_log_id.unwrap()));
        self.file.save(state.clone()).await;
        *self.state.lock().unwrap() = state;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> StorageResult<Option<Snapshot<Types>>> {
        Ok(self.file.0.lock().await.as_ref().map(State::to_snapshot))
    }
}
