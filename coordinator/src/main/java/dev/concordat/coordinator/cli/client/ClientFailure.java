package dev.concordat.coordinator.cli.client;

/** Why a command cannot be carried out; the message is one paragraph for people that names the remedy, and holds no secret. */
public final class ClientFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Two sentences without their full stops: what is wrong, and what to do about it. */
    public ClientFailure(String problem, String remedy) {
        super(Printable.of((problem + ". " + remedy + ".").replaceAll("\\s+", " ")));
    }
}
