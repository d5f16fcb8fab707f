package dev.concordat.protocol.internal;

import java.util.HexFormat;

/** The parts of an {@link XaName}. The format is durable: it must never change. */
public final class XaNames {

    /** How every branch qualifier begins. */
    public static final String PREFIX = "concordat:";

    /**
     * The format id of every unpadded branch: "Conc" in ASCII. MySQL's crash recovery loses such branches if their ids differ.
     * Starters up to 0.6 read the id as a timeout in milliseconds, here 13 days, so they never report such a branch as expired.
     */
    public static final int FORMAT_ID = 0x436F6E63;

    private static final int HASH_BYTES = 8;
    private static final int NAME_LENGTH = 21;

    private XaNames() {}

    /** Returns the prefix, a hash of the cluster id, a colon, and for operators the start of the participant's name. */
    public static String qualifier(String participant, String schema, String cluster) {
        return prefix(participant, schema) + hash(cluster) + ":"
                + participant.substring(0, Math.min(participant.length(), NAME_LENGTH));
    }

    /** Returns how the qualifiers of a participant's branches in a schema begin, for all clusters. */
    public static String prefix(String participant, String schema) {
        return PREFIX + hash(participant + ":" + schema);
    }

    /** Returns the first 64 bits of the SHA-256 digest, in hexadecimal. */
    public static String hash(String text) {
        byte[] digest = Sha256.of(text);
        return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
    }
}
