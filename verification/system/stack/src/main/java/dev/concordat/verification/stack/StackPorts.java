package dev.concordat.verification.stack;

import dev.concordat.verification.support.Ports;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The ports of a stack's processes.
 *
 * @param coordinators the HTTP port of each node
 * @param raft the Raft port of each node
 * @param transfer the port of the transfer service
 * @param bankA the port of bank-a
 * @param bankB the port of bank-b
 * @param postgres the port of the database server
 */
public record StackPorts(
        List<Integer> coordinators, List<Integer> raft, int transfer, int bankA, int bankB, int postgres) {

    public StackPorts {
        coordinators = List.copyOf(coordinators);
        raft = List.copyOf(raft);
        if (coordinators.size() != raft.size()) {
            throw new IllegalArgumentException("a coordinator has one HTTP port and one Raft port");
        }
    }

    /** Allocates free ports for a stack with the given number of coordinators. */
    public static StackPorts free(int coordinators) {
        return new StackPorts(
                freePorts(coordinators),
                freePorts(coordinators),
                Ports.free(),
                Ports.free(),
                Ports.free(),
                Ports.free());
    }

    public List<Integer> all() {
        return Stream.of(coordinators, raft, List.of(transfer, bankA, bankB, postgres))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Integer> freePorts(int count) {
        return IntStream.range(0, count).mapToObj(i -> Ports.free()).toList();
    }
}
