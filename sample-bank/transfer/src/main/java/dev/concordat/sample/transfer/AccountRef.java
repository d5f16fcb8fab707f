package dev.concordat.sample.transfer;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A reference to an account at a bank, written {@code bank-a/7}. Transfers update accounts in this type's natural
 * order, so two transfers cannot deadlock.
 *
 * @param bank the bank's participant name
 * @param number the account number at that bank
 */
record AccountRef(String bank, int number) implements Comparable<AccountRef> {

    private static final Pattern TEXT = Pattern.compile("([a-z0-9-]{1,63})/([1-9][0-9]{0,8})");
    private static final Comparator<AccountRef> ORDER =
            Comparator.comparing(AccountRef::bank).thenComparingInt(AccountRef::number);

    /** Parses a reference; empty if the text is not a well-formed account name. */
    static Optional<AccountRef> parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        return matcher.matches()
                ? Optional.of(new AccountRef(matcher.group(1), Integer.parseInt(matcher.group(2))))
                : Optional.empty();
    }

    @Override
    public int compareTo(AccountRef other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return bank + "/" + number;
    }
}
