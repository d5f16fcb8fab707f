package dev.concordat.verification.chaos.crash;

/**
 * The crash points of a follower that installs the leader's snapshot, in the order in which it reaches them. A name's
 * prefix is its row in the fault matrix.
 */
enum SnapshotPoint {
    F3_SNAPSHOT_RECEIVED("storage.SnapshotManager", "appendSnapshot", "EXIT"),
    F3_OLD_SNAPSHOT_MOVED_ASIDE("storage.SnapshotManager", "rename", "INVOKE move 2"),
    F3_NEW_SNAPSHOT_IN_PLACE("storage.SnapshotManager", "rename", "INVOKE deleteFully 2"),
    F3_BEFORE_THE_SNAPSHOT_IS_LOADED("impl.StateMachineUpdater", "reload", "ENTRY"),
    F3_BEFORE_THE_OLD_SEGMENT_IS_CLOSED("raftlog.segmented.SegmentedRaftLog", "onSnapshotInstalled", "ENTRY"),
    F3_BEFORE_THE_OLD_LOG_IS_DELETED("raftlog.segmented.SegmentedRaftLogWorker$PurgeLog", "execute", "ENTRY"),
    F3_BEFORE_THE_MEMBERS_ARE_WRITTEN(
            "impl.SnapshotInstallationHandler", "installSnapshotImpl", "INVOKE writeRaftConfiguration");

    private final String rule;

    SnapshotPoint(String type, String method, String location) {
        this.rule = CrashPoint.rule(
                name(), "CLASS org.apache.ratis.server." + type + "\nMETHOD " + method, "AT " + location, "\"\"", "");
    }

    String rule() {
        return rule;
    }
}
