/** Tests of consistent reads across services. */
@NullMarked
package dev.concordat.verification.reads;

import org.jspecify.annotations.NullMarked;
