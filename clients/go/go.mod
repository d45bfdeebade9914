module lockstep.invalid/lockstep/clients/go

go 1.25
