//! Registers in fjall, over HTTP: `GET /key` reads one, and `PUT /key/value` writes it in a synced batch.

use fjall::{Database, PersistMode};
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::{env, error::Error, thread};

fn handle(db: &Database, request: &str) -> Result<String, Box<dyn Error>> {
    let path = &request.split(' ').nth(1).ok_or("no path")?[1..];
    let registers = db.keyspace("registers", Default::default)?;
    if let Some((key, value)) = path.split_once('/') {
        let mut batch = db.batch().durability(Some(PersistMode::SyncAll));
        batch.insert(&registers, key, value);
        if let Err(error) = batch.commit() {
            // fjall refuses all writes after a failed one.
            eprintln!("{error}");
            std::process::exit(1);
        }
        return Ok(String::new());
    }
    Ok(registers.get(path)?.map_or(String::new(), |value| String::from_utf8_lossy(&value).into()))
}

fn serve(db: &Database, mut stream: &TcpStream) -> std::io::Result<()> {
    let mut lines = BufReader::new(stream).lines();
    while let Some(request) = lines.next().transpose()? {
        while lines.next().transpose()?.is_some_and(|header| !header.is_empty()) {}
        let (status, body) = match handle(db, &request) {
            Ok(body) => ("200 OK", body),
            Err(error) => ("500 Error", error.to_string()),
        };
        stream.write_all(format!("HTTP/1.1 {status}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).as_bytes())?;
    }
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    let db = Database::builder("data").open()?;
    db.keyspace("registers", Default::default)?;
    for stream in TcpListener::bind(env::var("ADDRESS").unwrap_or("0.0.0.0:8080".into()))?.incoming() {
        let (db, stream) = (db.clone(), stream?);
        thread::spawn(move || serve(&db, &stream));
    }
    Ok(())
}
