<#--
  The template of THIRD-PARTY.txt. A library that offers Apache-2.0 or EPL-2.0 is used under that license.
  Other licenses name their copyright holders, so the library's group needs its own file in packaging/licenses.
-->
<#function textOf library licenses>
  <#list ["Apache-2.0", "EPL-2.0"] as common>
    <#if licenses?seq_contains(common)><#return common></#if>
  </#list>
  <#return library.groupId>
</#function>
Third-party libraries in Lockstep

The folder lib contains these libraries unchanged, and the folder native contains files from them.
If a library offers several licenses, Lockstep uses it under the one whose text is named.
Some jars contain further notices in META-INF. licenses/bundled-code.txt has notices for code that
the libraries include from other projects. Maven Central has the source code of the libraries.
The program lockstep-run includes the runtime and the standard library of Go: see licenses/go.txt.
<#list dependencyMap as entry>
<#assign library = entry.getKey() licenses = entry.getValue()>

${library.groupId}:${library.artifactId}:${library.version}
  License: ${licenses?join(" or ")}
  Text: licenses/${textOf(library, licenses)}.txt
<#if library.url??>
  Project: ${library.url}
</#if>
</#list>
