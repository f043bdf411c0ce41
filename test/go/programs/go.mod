module clew.test/programs

go 1.27
