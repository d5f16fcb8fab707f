package dev.concordat.verification.faults;

import java.util.List;

/**
 * A global transaction in two parts. In each, the order service writes an entry, and then the other services are called.
 *
 * @param id the number that all its entries carry
 * @param firstCalls the URLs that the first part calls
 * @param secondCalls the URLs that the second part calls
 */
record Purchase(long id, List<String> firstCalls, List<String> secondCalls) {

    static final String FIRST_PART = "first-part";
    static final String SECOND_PART = "second-part";
}
