//! The transport: each request and each response is a line of JSON on TCP.

use crate::{Raft, Types};
use openraft::error::{Infallible, InstallSnapshotError, RPCError, RaftError, RemoteError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse, VoteRequest,
    VoteResponse,
};
use openraft::{BasicNode, RaftNetwork, RaftNetworkFactory};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::to_string;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::{error::Error, io};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

#[derive(Serialize, Deserialize)]
enum Request {
    Append(AppendEntriesRequest<Types>),
    Vote(VoteRequest<u64>),
    Snapshot(InstallSnapshotRequest<Types>),
}

type Response<T, E = Infallible> = Result<T, RPCError<u64, BasicNode, RaftError<u64, E>>>;

async fn receive<T: DeserializeOwned>(stream: &mut BufReader<TcpStream>) -> io::Result<T> {
    let mut line = String::new();
    stream.read_line(&mut line).await?;
    Ok(serde_json::from_str(&line)?)
}

pub async fn serve_peer(raft: Raft, mut stream: BufReader<TcpStream>) -> io::Result<()> {
    loop {
        let response = match receive(&mut stream).await? {
            Request::Append(request) => to_string(&raft.append_entries(request).await),
            Request::Vote(request) => to_string(&raft.vote(request).await),
            Request::Snapshot(request) => to_string(&raft.install_snapshot(request).await),
        }?;
        stream.write_all((response + "\n").as_bytes()).await?;
    }
}

/// Idle connections. A call takes one out, so a call that openraft cancels at its timeout leaves no response for the next.
type Pool = Arc<Mutex<Vec<BufReader<TcpStream>>>>;

#[derive(Default)]
pub struct Network(BTreeMap<u64, Pool>);

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, id: u64, node: &BasicNode) -> Peer {
        Peer { id, address: node.addr.clone(), pool: self.0.entry(id).or_default().clone() }
    }
}

pub struct Peer {
    id: u64,
    address: String,
    pool: Pool,
}

impl Peer {
    async fn exchange<T: DeserializeOwned>(&self, request: Request) -> io::Result<T> {
        let idle = self.pool.lock().unwrap().pop();
        let mut stream = match idle {
            Some(stream) => stream,
            None => BufReader::new(TcpStream::connect(&self.address).await?),
        };
        stream.write_all((to_string(&request)? + "\n").as_bytes()).await?;
        let response = receive(&mut stream).await?;
        self.pool.lock().unwrap().push(stream);
        Ok(response)
    }

    async fn call<T: DeserializeOwned, E: DeserializeOwned + Error>(&self, request: Request) -> Response<T, E> {
        match self.exchange::<Result<T, RaftError<u64, E>>>(request).await {
            Ok(response) => response.map_err(|error| RPCError::RemoteError(RemoteError::new(self.id, error))),
            Err(error) => {
                self.pool.lock().unwrap().clear();
                Err(RPCError::Unreachable(Unreachable::new(&error)))
            }
        }
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Response<AppendEntriesResponse<u64>> {
        self.call(Request::Append(request)).await
    }

    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Response<VoteResponse<u64>> {
        self.call(Request::Vote(request)).await
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Response<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        self.call(Request::Snapshot(request)).await
    }
}
