module example.com/etcd-client

go 1.27
