package dev.concordat.coordinator.rest;

import dev.concordat.coordinator.transaction.GlobalTransaction;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;

/** The response to a commit with {@code Prefer: return=minimal} (RFC 7240). */
record MinimalView(String transaction, String status) {

    static boolean isPreferred(HttpServletRequest http) {
        for (String header : Collections.list(http.getHeaders("Prefer"))) {
            for (String preference : header.split(",", -1)) {
                if (preference.strip().equalsIgnoreCase("return=minimal")) {
                    return true;
                }
            }
        }
        return false;
    }

    static MinimalView of(GlobalTransaction transaction) {
        return new MinimalView(transaction.id().value(), transaction.status().wireName());
    }
}
