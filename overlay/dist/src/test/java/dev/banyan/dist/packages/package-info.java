/** What operators install: the files of packages, and what becomes of them on machines. */
package dev.banyan.dist.packages;
