module ids

go 1.23
