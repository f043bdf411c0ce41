//! The log store: a journal of changes. Each is synced before its call returns. The journal is never compacted.

use crate::machine::SnapshotFile;
use crate::{StorageResult, Types};
use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{Entry, LogId, LogState, RaftLogReader, Vote};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Write};
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex};

#[derive(Serialize, Deserialize)]
enum Change {
    Vote(Vote<u64>),
    Commit(Option<LogId<u64>>),
    Append(Vec<Entry<Types>>),
    Truncate(LogId<u64>),
    Purge(LogId<u64>),
}

#[derive(Default)]
struct State {
    vote: Option<Vote<u64>>,
    committed: Option<LogId<u64>>,
    purged: Option<LogId<u64>>,
    entries: BTreeMap<u64, Entry<Types>>,
}

impl State {
    fn apply(&mut self, change: Change) {
        match change {
            Change::Vote(vote) => self.vote = Some(vote),
            Change::Commit(id) => self.committed = id,
            Change::Append(entries) => {
                self.entries.extend(entries.into_iter().map(|entry| (entry.log_id.index, entry)))
            }
            Change::Truncate(id) => self.entries.retain(|&index, _| index < id.index),
            Change::Purge(id) => {
                self.entries.retain(|&index, _| index > id.index);
                self.purged = Some(id);
            }
        }
    }
}

fn checksum(json: &str) -> String {
    crc32fast::hash(json.as_bytes()).to_string()
}

/// Returns `None` for a torn line.
fn parse(line: &[u8]) -> Option<Change> {
    let (sum, json) = str::from_utf8(line).ok()?.strip_suffix('\n')?.split_once(' ')?;
    (sum == checksum(json)).then(|| serde_json::from_str(json).unwrap())
}

#[derive(Clone)]
pub struct Log {
    state: Arc<Mutex<State>>,
    file: Arc<File>,
    snapshot: SnapshotFile,
}

impl Log {
    pub fn open(snapshot: SnapshotFile) -> io::Result<Self> {
        let mut file = File::options().create(true).read(true).append(true).open("journal")?;
        let mut bytes = Vec::new();
        file.read_to_end(&mut bytes)?;
        let mut state = State::default();
        let mut length = 0;
        for line in bytes.split_inclusive(|&byte| byte == b'\n') {
            let Some(change) = parse(line) else { break };
            state.apply(change);
            length += line.len() as u64;
        }
        file.set_len(length)?;
        // After a kill, the last lines may be only in the page cache.
        file.sync_all()?;
        File::open(".")?.sync_all()?;
        Ok(Self { state: Arc::new(Mutex::new(state)), file: Arc::new(file), snapshot })
    }

    async fn persist(&self, change: Change) -> StorageResult<()> {
        let json = serde_json::to_string(&change).unwrap();
        let line = format!("{} {json}\n", checksum(&json));
        let mut file = self.file.clone();
        crate::blocking(move || {
            file.write_all(line.as_bytes())?;
            file.sync_data()
        })
        .await;
        if !matches!(change, Change::Append(_) | Change::Commit(_)) {
            crate::report(json);
        }
        self.state.lock().unwrap().apply(change);
        Ok(())
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64> + Send>(&mut self, range: R) -> StorageResult<Vec<Entry<Types>>> {
        Ok(self.state.lock().unwrap().entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Self;

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn get_log_state(&mut self) -> StorageResult<LogState<Types>> {
        let state = self.state.lock().unwrap();
        let last = state.entries.last_key_value().map(|(_, entry)| entry.log_id);
        Ok(LogState { last_purged_log_id: state.purged, last_log_id: last.or(state.purged) })
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> StorageResult<()> {
        self.persist(Change::Vote(*vote)).await
    }

    async fn read_vote(&mut self) -> StorageResult<Option<Vote<u64>>> {
        Ok(self.state.lock().unwrap().vote)
    }

    async fn save_committed(&mut self, id: Option<LogId<u64>>) -> StorageResult<()> {
        self.persist(Change::Commit(id)).await
    }

    async fn read_committed(&mut self) -> StorageResult<Option<LogId<u64>>> {
        Ok(self.state.lock().unwrap().committed)
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Types>) -> StorageResult<()>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        let change = Change::Append(entries.into_iter().collect());
        self.persist(change).await?;
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, id: LogId<u64>) -> StorageResult<()> {
        self.persist(Change::Truncate(id)).await
    }

    async fn purge(&mut self, id: LogId<u64>) -> StorageResult<()> {
        while crate::has_workaround("purge") && !self.snapshot.covers(id).await {
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        self.persist(Change::Purge(id)).await
    }
}
