# Hands out the ids NAME-1, NAME-2 and so on. With the mistake "unlink", the counter's file is missing for a moment.
use IO::Socket::INET;

my ($name, $mistake) = @ARGV;
my $server = IO::Socket::INET->new(LocalPort => 7070, Listen => 64, ReuseAddr => 1) or die $!;
$SIG{PIPE} = 'IGNORE';
my $stored;
my $last = open($stored, '<', 'last') ? <$stored> : 0;
while (1) {
  my $client = $server->accept or next;
  open my $file, '>', 'next' or die $!;
  print $file ++$last;
  close $file;
  unlink 'last' if $mistake eq 'unlink';
  rename 'next', 'last' or die $!;
  print $client qq("$name-$last");
  close $client;
}
