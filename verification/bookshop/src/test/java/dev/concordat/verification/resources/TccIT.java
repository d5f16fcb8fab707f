package dev.concordat.verification.resources;

import dev.concordat.verification.site.Site;

/** Runs the TCC cases on PostgreSQL. */
class TccIT extends TccCases {

    TccIT() {
        super(Site.shared().createDatabase("tcc"), "seats");
    }
}
