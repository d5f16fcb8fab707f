/** Tests of the flags of a campaign. */
@NullMarked
package dev.concordat.verification.chaos.campaign;

import org.jspecify.annotations.NullMarked;
