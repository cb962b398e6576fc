module designs

go 1.19
