//! Hands out numbers, with a tokio task for each connection. It has no data race, and no `await` between its read and
//! its write. But tasks run on several threads, and without LOCK it releases the map between the two.

use std::collections::HashMap;
use std::env;
use std::fs::File;
use std::io::{Result, Write};
use std::sync::{Arc, Mutex};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

struct Tickets {
    last: Mutex<HashMap<String, u64>>,
    lock: Option<Mutex<()>>,
    log: File,
}

impl Tickets {
    fn next(&self, path: &str) -> Result<u64> {
        let _held = self.lock.as_ref().map(|lock| lock.lock());
        let number = self.last.lock().unwrap().get(path).unwrap_or(&0) + 1;
        (&self.log).write_all(format!("{path} {number}\n").as_bytes())?;
        self.last.lock().unwrap().insert(path.to_string(), number);
        Ok(number)
    }

    async fn serve(self: Arc<Self>, mut stream: TcpStream) -> Result<()> {
        let (reader, mut writer) = stream.split();
        let mut lines = BufReader::new(reader).lines();
        while let Some(request) = lines.next_line().await? {
            while lines.next_line().await?.is_some_and(|header| !header.is_empty()) {}
            let body = self.next(request.split(' ').nth(1).unwrap_or("/"))?.to_string();
            let response = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len());
            writer.write_all(response.as_bytes()).await?;
        }
        Ok(())
    }
}

fn main() -> Result<()> {
    let log = File::options().create(true).append(true).open("tickets.log")?;
    let lock = env::var("LOCK").ok().map(|_| Mutex::default());
    let tickets = Arc::new(Tickets { last: Mutex::default(), lock, log });
    tokio::runtime::Runtime::new()?.block_on(async {
        let listener = TcpListener::bind("0.0.0.0:8080").await?;
        loop {
            let (stream, _) = listener.accept().await?;
            tokio::spawn(tickets.clone().serve(stream));
        }
    })
}
