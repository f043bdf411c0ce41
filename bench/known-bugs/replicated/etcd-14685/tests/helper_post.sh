# post MEMBER PATH BODY
post() { wget -q -O - --post-data "$3" "http://etcd$1:2379/v3/$2"; }
