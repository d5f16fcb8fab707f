package dev.concordat.coordinator.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/** Determines whether an address is reachable only from this machine. */
@FunctionalInterface
interface Loopback {

    /** Whether the name resolves only to loopback addresses; false for an unknown name. */
    boolean isLoopback(String host);

    /** Returns an implementation that uses this machine's resolver. */
    static Loopback system() {
        return host -> {
            try {
                return Arrays.stream(InetAddress.getAllByName(host)).allMatch(InetAddress::isLoopbackAddress);
            } catch (UnknownHostException unknown) {
                return false;
            }
        };
    }
}
