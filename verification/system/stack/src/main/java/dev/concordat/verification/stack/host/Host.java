package dev.concordat.verification.stack.host;

import java.util.List;

/**
 * A network namespace with its own address, or this machine as seen from the namespaces.
 *
 * @param name the host's name in the plan
 * @param address the address on the bridge
 * @param namespace the namespace, or empty for this machine
 */
public record Host(String name, String address, String namespace) {

    /** Whether this host is the machine itself. */
    public boolean isHostMachine() {
        return namespace.isEmpty();
    }

    /**
     * Returns the prefix that runs a command on this host. The command keeps the process id and sees the same mounts.
     */
    public List<String> prefix() {
        return isHostMachine() ? List.of() : List.of("nsenter", "--net=/run/netns/" + namespace);
    }

    @Override
    public String toString() {
        return name;
    }
}
