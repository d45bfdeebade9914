package io.lockstep.service;

import io.lockstep.kv.command.Command.TakeIds;
import io.lockstep.kv.command.Request;

/** A request for ids that has arrived at the leader. */
record IdRequest(Proposal proposal, Request request, TakeIds take, long arrivedNanos) {}
