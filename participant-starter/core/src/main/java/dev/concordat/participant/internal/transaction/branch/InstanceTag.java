package dev.concordat.participant.internal.transaction.branch;

import dev.concordat.protocol.ParticipantName;
import java.util.regex.Pattern;

/**
 * The end of an instance's name, which shows its participant. The name of a held PostgreSQL session has no other room for
 * that, and ends with the end of the instance's name.
 */
public final class InstanceTag {

    /** A name that was too long for a tag does not match, and may belong to any participant. */
    private static final Pattern TAGGED = Pattern.compile(".*p[0-9a-f]{8}");

    private static final int MAX_NAME_LENGTH = 128;

    private InstanceTag() {}

    /** Appends the tag, unless the name would become too long for the coordinators. */
    public static String addTo(String instance, ParticipantName participant) {
        String tagged = instance + of(participant);
        return tagged.length() <= MAX_NAME_LENGTH ? tagged : instance;
    }

    private static String of(ParticipantName participant) {
        return "p%08x".formatted(participant.value().hashCode());
    }

    /** Whether the name is certainly that of another participant's instance. */
    public static boolean isForeign(String instance, ParticipantName participant) {
        return TAGGED.matcher(instance).matches() && !instance.endsWith(of(participant));
    }
}
