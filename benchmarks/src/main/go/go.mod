module fleet

go 1.25

require lockstep.invalid/lockstep/clients/go v0.0.0

replace lockstep.invalid/lockstep/clients/go => ../../../../clients/go
