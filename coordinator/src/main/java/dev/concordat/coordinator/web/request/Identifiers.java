package dev.concordat.coordinator.web.request;

import dev.concordat.coordinator.web.problem.Problem;
import dev.concordat.coordinator.web.problem.ProblemException;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.Limits;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

/** Parses the identifiers in request paths and query strings. */
@Component
public final class Identifiers {

    private static final Pattern INSTANCE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._:-]{0,127}");

    private final InstantSource clock;

    public Identifiers(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Parses the transaction id in a request path.
     *
     * @throws ProblemException if it is malformed or its timestamp is too far ahead of this node's clock
     */
    public TransactionId transaction(String text) {
        return requireNotFuture(parse("the transaction id in the path", text, TransactionId::parse));
    }

    /** Returns the id, after checking that its timestamp is not too far in the future. */
    public TransactionId requireNotFuture(TransactionId id) {
        if (isFuture(id)) {
            throw Problem.ID_FROM_THE_FUTURE
                    .because("The timestamp in the transaction id is more than 5 minutes ahead of this node's clock:"
                            + " synchronize the clocks and generate a new id.")
                    .withTransaction(id);
        }
        return id;
    }

    public boolean isFuture(TransactionId id) {
        return id.createdAtMillis() > clock.millis() + Limits.MAX_AHEAD.toMillis();
    }

    public BranchId branch(String text) {
        return parse("the branch in the path", text, BranchId::new);
    }

    public ParticipantName participant(String text) {
        return parse("the participant in the path", text, ParticipantName::new);
    }

    public String instance(String text) {
        return parse("the instance in the path", text, Identifiers::parseInstance);
    }

    /** Validates an instance name from any part of a request. */
    public static String parseInstance(String name) {
        if (!INSTANCE.matcher(name).matches()) {
            throw new IllegalArgumentException("an instance is 1 to 128 letters, digits, dots, colons, hyphens and"
                    + " underscores, the first one a letter or a digit");
        }
        return name;
    }

    /** Returns the parsed text. If it is malformed, the error message refers to it as {@code description}. */
    public static <T> T parse(String description, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException malformed) {
            String sentence = description.substring(0, 1).toUpperCase(java.util.Locale.ROOT) + description.substring(1);
            throw Problem.INVALID_REQUEST.because(sentence + " is not usable: " + malformed.getMessage() + ".");
        }
    }
}
