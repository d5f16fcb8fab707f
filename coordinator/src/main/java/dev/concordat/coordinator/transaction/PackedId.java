package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TransactionId;

/** A transaction id packed into its 128 bits. It takes a sixth of the heap of the text, and sorts identically. */
record PackedId(long high, long low) implements Comparable<PackedId> {

    private static final String ALPHABET = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
    private static final byte[] VALUES = values();
    private static final int BITS = 5;

    private static byte[] values() {
        byte[] values = new byte[128];
        for (int i = 0; i < ALPHABET.length(); i++) {
            values[ALPHABET.charAt(i)] = (byte) i;
        }
        return values;
    }

    static PackedId of(TransactionId id) {
        String text = id.value();
        long high = 0;
        long low = 0;
        for (int i = 0; i < TransactionId.LENGTH; i++) {
            high = high << BITS | low >>> (Long.SIZE - BITS);
            low = low << BITS | VALUES[text.charAt(i)];
        }
        return new PackedId(high, low);
    }

    TransactionId id() {
        char[] text = new char[TransactionId.LENGTH];
        long restHigh = high;
        long restLow = low;
        for (int i = text.length - 1; i >= 0; i--) {
            text[i] = ALPHABET.charAt((int) (restLow & 31));
            restLow = restLow >>> BITS | restHigh << (Long.SIZE - BITS);
            restHigh >>>= BITS;
        }
        return new TransactionId(new String(text));
    }

    /** Returns the timestamp contained in the id. */
    LogTime createdAt() {
        return new LogTime(high >>> 16);
    }

    @Override
    public int compareTo(PackedId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }
}
