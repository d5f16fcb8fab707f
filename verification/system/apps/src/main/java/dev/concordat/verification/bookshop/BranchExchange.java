package dev.concordat.verification.bookshop;

import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.service.annotation.PostExchange;

/** A Spring HTTP interface client for the branch store. */
interface BranchExchange {

    @PostExchange("/sales/{book}")
    String sell(@PathVariable("book") String book);
}
