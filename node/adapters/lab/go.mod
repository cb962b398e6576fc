module squalllab

go 1.19
