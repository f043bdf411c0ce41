// A node for unique-ids without any crate. It blocks in its reads, sleeps, and keeps its count in a file.
use std::io::{stdin, BufRead};

fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let rest = line.split(&format!("\"{name}\":")).nth(1).unwrap();
    &rest[..rest.find(|c| c == ',' || c == '}').unwrap()]
}

fn main() {
    let traps = std::env::args().any(|word| word == "traps");
    for line in stdin().lock().lines().map(Result::unwrap) {
        let (from, me) = (field(&line, "src"), field(&line, "dest"));
        let path = format!("/tmp/count-{}", me.trim_matches('"'));
        let count: u64 = std::fs::read_to_string(&path).map_or(0, |text| text.parse().unwrap());
        std::fs::write(&path, (count + 1).to_string()).unwrap();
        assert!(!traps || count < 5, "five are enough");
        std::thread::sleep(std::time::Duration::from_millis(2));
        let kind = field(&line, "type").trim_matches('"');
        let asked = field(&line, "msg_id");
        println!(r#"{{"src":{me},"dest":{from},"body":{{"type":"{kind}_ok","in_reply_to":{asked},"id":[{me},{count}]}}}}"#);
    }
}
