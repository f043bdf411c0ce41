module ids

go 1.27
