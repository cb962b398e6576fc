module labtest

go 1.19

require squalllab v0.0.0

replace squalllab => ../../node/adapters/lab
