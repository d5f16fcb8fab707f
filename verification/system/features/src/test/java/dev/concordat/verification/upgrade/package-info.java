/** The rolling upgrade from the latest release to this version, with real processes of both. */
@NullMarked
package dev.concordat.verification.upgrade;

import org.jspecify.annotations.NullMarked;
