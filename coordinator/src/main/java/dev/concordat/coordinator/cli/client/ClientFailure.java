package dev.concordat.coordinator.cli.client;

/**
 * Thrown when a command cannot be executed. The message is one paragraph for the user that includes the fix and no
 * secrets.
 */
public final class ClientFailure extends RuntimeException {

    /** Creates the failure from two sentences without full stops: the problem and the fix. */
    public ClientFailure(String problem, String remedy) {
        super(Printable.of((problem + ". " + remedy + ".").replaceAll("\\s+", " ")));
    }
}
