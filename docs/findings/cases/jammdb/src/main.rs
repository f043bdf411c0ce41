//! Registers in jammdb, over HTTP: `GET /key` reads one, and `PUT /key/value` writes it in a transaction.

use jammdb::DB;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::{env, error::Error, thread};

fn handle(db: &DB, request: &str) -> Result<String, Box<dyn Error>> {
    let path = &request.split(' ').nth(1).ok_or("no path")?[1..];
    if let Some((key, value)) = path.split_once('/') {
        let tx = db.tx(true)?;
        tx.get_bucket("registers")?.put(key, value)?;
        tx.commit()?;
        return Ok(String::new());
    }
    let tx = db.tx(false)?;
    let pair = tx.get_bucket("registers")?.get_kv(path);
    Ok(pair.map_or(String::new(), |pair| String::from_utf8_lossy(pair.value()).into()))
}

fn serve(db: &DB, mut stream: &TcpStream) -> std::io::Result<()> {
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
    let db = DB::open("registers.db")?;
    let tx = db.tx(true)?;
    tx.get_or_create_bucket("registers")?;
    tx.commit()?;
    for stream in TcpListener::bind(env::var("ADDRESS").unwrap_or("0.0.0.0:8080".into()))?.incoming() {
        let (db, stream) = (db.clone(), stream?);
        thread::spawn(move || serve(&db, &stream));
    }
    Ok(())
}
