package dev.concordat.protocol.internal.discovery;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses in CIDR notation.
 *
 * @param first the lowest address
 * @param bits the prefix length
 */
public record AddressRange(InetAddress first, int bits) {

    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])";
    private static final Pattern LITERAL =
            Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}|\\[[0-9a-fA-F]*:[0-9a-fA-F:]*]");

    public AddressRange {
        int length = first.getAddress().length * Byte.SIZE;
        if (bits < 0 || bits > length) {
            throw new IllegalArgumentException("its prefix length is not between 0 and " + length);
        }
        int lowest = number(first).getLowestSetBit();
        if (lowest >= 0 && lowest < length - bits) {
            throw new IllegalArgumentException("its address is not the first of a /" + bits + " range");
        }
    }

    /**
     * Parses {@code 10.0.0.0/8}, {@code fd00::/8} or {@code [fd00::]/8}.
     *
     * @throws IllegalArgumentException with the reason as a clause
     */
    public static AddressRange parse(String text) {
        int slash = text.indexOf('/');
        String host = text.substring(0, Math.max(0, slash));
        InetAddress first = literal(host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host);
        if (first == null || !text.substring(slash + 1).matches("[0-9]{1,3}")) {
            throw new IllegalArgumentException("it is not a CIDR range");
        }
        return new AddressRange(first, Integer.parseInt(text.substring(slash + 1)));
    }

    /** Returns the address that a URL's host spells, or null for a name. Never queries DNS. */
    public static @Nullable InetAddress literal(String host) {
        try {
            return LITERAL.matcher(host).matches() ? InetAddress.getByName(host) : null;
        } catch (UnknownHostException malformed) {
            return null;
        }
    }

    /** Whether the address is in this range. */
    public boolean contains(InetAddress address) {
        int length = first.getAddress().length * Byte.SIZE;
        return address.getAddress().length * Byte.SIZE == length
                && number(address).xor(number(first)).bitLength() <= length - bits;
    }

    private static BigInteger number(InetAddress address) {
        return new BigInteger(1, address.getAddress());
    }
}
