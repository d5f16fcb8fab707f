package dev.concordat.verification.chaos.crash;

import dev.concordat.verification.chaos.host.FaultControl;
import dev.concordat.verification.chaos.host.LoopDisk;
import dev.concordat.verification.chaos.host.Tools;
import dev.concordat.verification.stack.host.CleanupGuard;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.PostgresSite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Separate disks for each coordinator and for the database server, which can fail, fill up and lose power. */
final class Disks implements AutoCloseable {

    /** Well above the free-space threshold below which a coordinator rejects new work. */
    private static final int MEGABYTES = 256;

    private static final String DATABASE = "db";

    private final CleanupGuard cleanupGuard = new CleanupGuard();
    private final Map<String, LoopDisk> byName = new TreeMap<>();
    private final Map<String, FaultControl> faults = new TreeMap<>();

    /** Creates the disks in the given directory, for the database server and the named coordinators. */
    Disks(Path directory, List<String> nodes, boolean ignoresFsync) {
        Tools tools = Tools.compile(directory.resolve("tools"));
        create(tools, directory, DATABASE);
        for (String node : nodes) {
            create(tools, directory, node);
            if (ignoresFsync) {
                control(node).skipFlush();
            }
        }
    }

    private void create(Tools tools, Path directory, String name) {
        LoopDisk disk = LoopDisk.create(
                tools, directory.resolve(name + ".image"), directory.resolve(name + ".disk"), MEGABYTES, cleanupGuard);
        byName.put(name, disk);
        faults.put(name, new FaultControl(tools, directory.resolve(name + ".faults"), disk.path()));
    }

    /** Returns the coordinator's data directory. */
    Path dataOf(String node) {
        return disk(node).path().resolve("data");
    }

    /** Returns the coordinator's command prefix. */
    List<String> prefixOf(String node) {
        return control(node).prefix();
    }

    /** Returns the database server's site. Its log is on another disk, so that it can still report a full data disk. */
    PostgresSite databaseSite(int port, Path log) {
        return new PostgresSite(
                control(DATABASE).prefix(),
                "127.0.0.1",
                port,
                disk(DATABASE).path().resolve("server"),
                log,
                null);
    }

    LoopDisk ofDatabase() {
        return disk(DATABASE);
    }

    /** Returns the fault control for the database server's disk. */
    FaultControl faultsOfDatabase() {
        return control(DATABASE);
    }

    /** Simulates a coordinator's power failure: unflushed data is lost and the process is killed. */
    void cutPower(JavaProcess node) {
        cutPower(List.of(node));
    }

    /** Simulates a simultaneous power failure of several coordinators. */
    void cutPower(List<JavaProcess> nodes) {
        nodes.forEach(node -> disk(node.name()).cutPower());
        nodes.forEach(JavaProcess::kill);
        nodes.forEach(node -> disk(node.name()).remount());
    }

    /**
     * Simulates the database server's power failure: unflushed data is lost, and the server is killed and stays down.
     */
    void cutPower(LocalPostgres server) {
        ofDatabase().cutPower();
        server.crash();
        ofDatabase().remount();
    }

    /** Frees the space on the database's disk and removes its flush faults. */
    void heal() {
        faultsOfDatabase().heal();
        ofDatabase().removeFiller();
    }

    @Override
    public void close() {
        cleanupGuard.close();
    }

    private LoopDisk disk(String name) {
        LoopDisk disk = byName.get(name);
        if (disk == null) {
            throw new IllegalArgumentException("no disk for " + name);
        }
        return disk;
    }

    private FaultControl control(String name) {
        FaultControl control = faults.get(name);
        if (control == null) {
            throw new IllegalArgumentException("no disk for " + name);
        }
        return control;
    }
}
