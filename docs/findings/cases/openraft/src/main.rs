//! Lists on openraft. The leader serves appends, and reads with a read index.
//!
//!     ADDRESS=HOST:PORT lists OWN-ID RAFT-ADDRESS…

mod log;
mod machine;
mod network;

use machine::Machine;
use openraft::error::{ClientWriteError, RaftError};
use openraft::{BasicNode, Config, LogIdOptionExt, SnapshotPolicy};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::env;
use std::io::{self, Cursor};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

openraft::declare_raft_types!(pub Types: R = ());

type Raft = openraft::Raft<Types>;
type StorageResult<T> = Result<T, openraft::StorageError<u64>>;

/// The variable WORKAROUNDS lists the bugs of openraft that the service avoids.
fn has_workaround(name: &str) -> bool {
    env::var("WORKAROUNDS").is_ok_and(|names| names.contains(name))
}

/// An error of the disk ends the process.
async fn blocking(work: impl FnOnce() -> io::Result<()> + Send + 'static) {
    tokio::task::spawn_blocking(work).await.unwrap().unwrap()
}

/// Prints a line with one write, so that the lines of threads don't mix.
fn report(line: String) {
    eprint!("{}", line + "\n");
}

#[derive(Clone)]
struct Service {
    raft: Raft,
    machine: Machine,
}

impl Service {
    fn status(&self) -> Value {
        let metrics = self.raft.metrics().borrow().clone();
        metrics.running_state.unwrap();
        let state = self.machine.state.lock().unwrap();
        json!({
            "role": format!("{:?}", metrics.state).to_lowercase(),
            "term": metrics.current_term,
            "applied": state.meta.last_log_id.next_index(),
            "digest": state.digest,
        })
    }

    async fn respond(&self, path: &str) -> (u16, Value) {
        match path.split_once('/').unwrap_or((path, "")) {
            ("read", key) => match self.raft.ensure_linearizable().await {
                Ok(_) => (200, json!(self.machine.state.lock().unwrap().lists.get(key).unwrap_or(&vec![]))),
                Err(error) => (421, json!(error.to_string())),
            },
            ("append", _) if has_workaround("forward") && !self.raft.metrics().borrow().state.is_leader() => {
                (421, json!("not the leader"))
            }
            ("append", command) => match self.raft.client_write(command.to_string()).await {
                Ok(_) => (200, json!(true)),
                Err(RaftError::APIError(ClientWriteError::ForwardToLeader(error))) if !has_workaround("forward") => {
                    (421, json!(error.to_string()))
                }
                Err(error) => (503, json!(error.to_string())),
            },
            ("status", _) => (200, self.status()),
            _ => (404, Value::Null),
        }
    }

    /// Serves HTTP requests without a body.
    async fn serve_client(self, stream: BufReader<TcpStream>) -> io::Result<()> {
        let mut lines = stream.lines();
        while let Some(first) = lines.next_line().await? {
            while !lines.next_line().await?.ok_or(io::ErrorKind::UnexpectedEof)?.is_empty() {}
            let (code, value) = self.respond(first.split(' ').nth(1).unwrap_or("").trim_start_matches('/')).await;
            let body = value.to_string();
            let response = format!("HTTP/1.1 {code} \r\nContent-Length: {}\r\n\r\n{body}", body.len());
            lines.get_mut().write_all(response.as_bytes()).await?;
        }
        Ok(())
    }
}

#[tokio::main(worker_threads = 2)]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let id: u64 = env::args().nth(1).ok_or("the id is missing")?.parse()?;
    let members: BTreeMap<u64, _> = (1..).zip(env::args().skip(2).map(BasicNode::new)).collect();
    let config = Config {
        heartbeat_interval: 100,
        election_timeout_min: 300,
        election_timeout_max: 600,
        install_snapshot_timeout: 1000,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(16),
        max_in_snapshot_log_to_keep: 8,
        ..Config::default()
    };
    let machine = Machine::open()?;
    let log = log::Log::open(machine.file.clone())?;
    let raft = Raft::new(id, config.validate()?.into(), network::Network::default(), log, machine.clone()).await?;
    if !raft.is_initialized().await? {
        raft.initialize(members.clone()).await?;
    }
    let peers = TcpListener::bind(env::var("PEER_ADDRESS").unwrap_or(members[&id].addr.clone())).await?;
    let clients = TcpListener::bind(env::var("ADDRESS")?).await?;
    let service = Service { raft, machine };
    loop {
        tokio::select! {
            peer = peers.accept() => tokio::spawn(network::serve_peer(service.raft.clone(), BufReader::new(peer?.0))),
            client = clients.accept() => tokio::spawn(service.clone().serve_client(BufReader::new(client?.0))),
        };
    }
}
