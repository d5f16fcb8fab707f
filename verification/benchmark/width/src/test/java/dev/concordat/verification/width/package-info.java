/** Measures each feature through each interface, against the same application without the starter. */
package dev.concordat.verification.width;
