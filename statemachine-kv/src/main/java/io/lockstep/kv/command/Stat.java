package io.lockstep.kv.command;

/** ZooKeeper's description of a node, with its names and in its order. A zxid is a revision. */
public record Stat(
    long czxid,
    long mzxid,
    long ctime,
    long mtime,
    int version,
    int cversion,
    int aversion,
    long ephemeralOwner,
    int dataLength,
    int numChildren,
    long pzxid) {}
