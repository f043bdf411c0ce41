//! Lists on openraft, with an administrator's commands.
//!
//!     lists OWN-ADDRESS [ADDRESS-OF-EACH-FIRST-MEMBER…]

mod log;
mod machine;
mod network;

use machine::Machine;
use openraft::error::{InitializeError, RaftError};
use openraft::{BasicNode, ChangeMembers, Config, LogIdOptionExt, RaftMetrics, SnapshotPolicy};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::{self, Cursor};
use std::{env, error::Error, net::SocketAddrV4, time::Duration};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tracing::Level;
use tracing_subscriber::{filter::Targets, prelude::*};

openraft::declare_raft_types!(
    pub Types: D = String, R = (), NodeId = u64, Node = BasicNode, Entry = openraft::Entry<Types>,
    SnapshotData = Cursor<Vec<u8>>, AsyncRuntime = openraft::TokioRuntime
);

type Raft = openraft::Raft<Types>;
type StorageResult<T> = Result<T, openraft::StorageError<u64>>;
type Fallible<T> = Result<T, Box<dyn Error + Send + Sync>>;

const COMMAND_TIMEOUT: Duration = Duration::from_secs(5);

/// The log store avoids the bug of docs/findings/openraft-purge.md, which would hide others.
fn has_workaround(name: &str) -> bool {
    name == "purge"
}

/// 10.0.0.3:7000 is 37000.
fn id_of(address: &str) -> u64 {
    let address: SocketAddrV4 = address.parse().unwrap();
    10_000 * u64::from(address.ip().octets()[3]) + u64::from(address.port())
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
    fn metrics(&self) -> RaftMetrics<u64, BasicNode> {
        self.raft.metrics().borrow().clone()
    }

    fn status(&self) -> Value {
        let metrics = self.metrics();
        metrics.running_state.unwrap();
        let members = metrics.membership_config.membership();
        let address = |id| &members.get_node(id).unwrap().addr;
        let voters: Vec<Vec<_>> = members.get_joint_config().iter().map(|set| set.iter().map(address).collect()).collect();
        let state = self.machine.state.lock().unwrap();
        json!({
            "role": format!("{:?}", metrics.state).to_lowercase(),
            "term": metrics.current_term,
            "voters": voters,
            "applied": state.meta.last_log_id.next_index(),
            "digest": state.digest,
        })
    }

    async fn add_member(&self, address: &str) -> Fallible<()> {
        let id = id_of(address);
        let added = self.raft.add_learner(id, BasicNode::new(address), false).await?.log_id;
        let has_caught_up = |metrics: &RaftMetrics<u64, BasicNode>| {
            metrics.replication.as_ref().and_then(|matched| *matched.get(&id)?) >= Some(added)
        };
        self.raft.wait(Some(COMMAND_TIMEOUT)).metrics(has_caught_up, "the learner catches up").await?;
        self.raft.change_membership(ChangeMembers::AddVoterIds([id].into()), false).await?;
        Ok(())
    }

    async fn take_snapshot(&self) -> Fallible<()> {
        let applied = Some(self.metrics().last_applied.ok_or("nothing is applied")?);
        self.raft.trigger().snapshot().await?;
        self.raft.wait(Some(COMMAND_TIMEOUT)).metrics(|metrics| metrics.snapshot >= applied, "a snapshot").await?;
        Ok(())
    }

    /// After the status 421, nothing has happened.
    async fn execute(&self, path: &str) -> Fallible<(u16, Value)> {
        let is_leader = self.metrics().state.is_leader();
        match path.split_once('/').unwrap_or((path, "")) {
            ("status", _) => return Ok((200, self.status())),
            ("snapshot", _) => self.take_snapshot().await?,
            ("elect", _) if is_leader => {}
            ("elect", _) => self.raft.trigger().elect().await?,
            _ if !is_leader => return Ok((421, json!("not the leader"))),
            ("read", key) => {
                return Ok(match self.raft.ensure_linearizable().await {
                    Ok(_) => (200, json!(self.machine.state.lock().unwrap().lists.get(key).unwrap_or(&vec![]))),
                    Err(error) => (421, json!(error.to_string())),
                });
            }
            ("append", command) => _ = self.raft.client_write(command.to_string()).await?,
            ("add", address) => self.add_member(address).await?,
            ("remove", address) => {
                self.raft.change_membership(ChangeMembers::RemoveVoters([id_of(address)].into()), false).await?;
            }
            _ => return Ok((404, Value::Null)),
        }
        Ok((200, Value::Null))
    }

    /// Even `ForwardToLeader` is indefinite: a deposed leader's entry may still be committed.
    async fn respond(&self, path: &str) -> (u16, Value) {
        self.execute(path).await.unwrap_or_else(|error| (503, json!(error.to_string())))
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
async fn main() -> Fallible<()> {
    let levels = Targets::new().with_default(Level::WARN).with_target("openraft::engine", Level::INFO);
    tracing_subscriber::registry().with(tracing_subscriber::fmt::layer().without_time()).with(levels).init();
    let own = env::args().nth(1).ok_or("the address is missing")?;
    let members: BTreeMap<_, _> = env::args().skip(2).map(|address| (id_of(&address), BasicNode::new(address))).collect();
    // The sizes suit a state of a few kilobytes.
    let config = Config {
        heartbeat_interval: 100,
        election_timeout_min: 300,
        election_timeout_max: 600,
        install_snapshot_timeout: 1000,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(16),
        snapshot_max_chunk_size: 512,
        max_in_snapshot_log_to_keep: 8,
        ..Config::default()
    };
    let machine = Machine::open()?;
    let log = log::Log::open(machine.file.clone())?;
    let network = network::Network::default();
    let raft = Raft::new(id_of(&own), config.validate()?.into(), network, log, machine.clone()).await?;
    if !members.is_empty() {
        match raft.initialize(members).await {
            // The node has run before.
            Err(RaftError::APIError(InitializeError::NotAllowed(_))) => {}
            result => result?,
        }
    }
    let peers = TcpListener::bind(&own).await?;
    let clients = TcpListener::bind("0.0.0.0:8080").await?;
    let service = Service { raft, machine };
    loop {
        tokio::select! {
            peer = peers.accept() => tokio::spawn(network::serve_peer(service.raft.clone(), BufReader::new(peer?.0))),
            client = clients.accept() => tokio::spawn(service.clone().serve_client(BufReader::new(client?.0))),
        };
    }
}
