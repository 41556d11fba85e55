<?xml version="1.0"?>
<!DOCTYPE module PUBLIC
    "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN"
    "https://checkstyle.org/dtds/configuration_1_3.dtd">
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <property name="severity" value="error"/>
  <property name="fileExtensions" value="java"/>

  <!-- Size limits -->
  <module name="LineLength">
    <property name="max" value="120"/>
    <property name="ignorePattern" value="^(package|import) .*|.*https?://.*"/>
  </module>
  <module name="FileTabCharacter"/>

  <!-- Every package in main code has a package-info -->
  <module name="JavadocPackage">
    <property name="id" value="PackageInfo"/>
  </module>

  <module name="RegexpMultiline">
    <property name="id" value="SuppressionReason"/>
    <!-- Finds "@SuppressWarnings" without a "//" in the same line or at the beginning of the line above. -->
    <property name="format" value="^(?![ \t]*//)[^\n]*\n(?![ \t]*(?://|/?\*))[^\n]*@SuppressWarnings\b(?![^\n]*//)"/>
    <property name="message" value="A suppression needs its reason: a // comment in the same line or in the line above."/>
  </module>

  <module name="TreeWalker">
    <module name="MethodLength">
      <property name="max" value="60"/>
      <property name="tokens" value="METHOD_DEF, CTOR_DEF, COMPACT_CTOR_DEF"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="8"/>
      <property name="tokens" value="CTOR_DEF"/>
    </module>
    <module name="ParameterNumber">
      <property name="max" value="5"/>
      <property name="tokens" value="METHOD_DEF"/>
      <property name="ignoreOverriddenMethods" value="true"/>
    </module>

    <module name="MissingJavadocType">
      <property name="id" value="PublicTypes"/>
      <property name="scope" value="public"/>
    </module>

    <module name="AvoidStarImport"/>
    <module name="UnusedImports"/>

    <module name="TypeName">
      <property name="id" value="TellingName"/>
      <property name="format" value="^(?!.*(Impl|Manager|Helper|Utils?)$)[A-Z][A-Za-z0-9]*$"/>
      <message key="name.invalidPattern"
               value="''{0}'' says nothing: no type name ends in Impl, Manager, Helper, Util or Utils."/>
    </module>

    <module name="TodoComment">
      <property name="format" value="(TODO|FIXME|XXX)\b"/>
      <message key="todo.match" value="Do it or drop it: no TODO, FIXME or XXX in the tree."/>
    </module>

    <module name="RegexpSinglelineJava">
      <property name="id" value="NoPrinting"/>
      <property name="format" value="System\s*\.\s*(out|err)\b|\.printStackTrace\s*\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Main code logs or returns; it does not print."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="NoSleep"/>
      <property name="format" value="(Thread\s*\.\s*sleep|TimeUnit\s*\.\s*\w+\s*\.\s*sleep)\s*\("/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Tests do not sleep: wait for the condition, or drive the clock."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="NoSilentSkip"/>
      <property name="format" value="\bAssumptions\b|@(Disabled|EnabledIf)"/>
      <property name="ignoreComments" value="true"/>
      <property name="message" value="Skip a test only through Prerequisites, which fails in CI if a program is missing."/>
    </module>
    <module name="RegexpSinglelineJava">
      <property name="id" value="KnownTag"/>
      <property name="format" value="@Tag\((?!&quot;(long|nightly|system|core|campaign|etcd|every-server)&quot;)"/>
      <property name="message" value="Nothing selects this tag. docs/internals/testing.md lists the tags."/>
    </module>
  </module>

  <!-- Exceptions for some kinds of files -->
  <module name="SuppressionSingleFilter">
    <property name="id" value="PublicTypes"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="PackageInfo"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="NoPrinting"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <!-- Programs that users start in a terminal. -->
    <property name="id" value="NoPrinting"/>
    <property name="files" value="[\\/]server[\\/]ServerMain\.java$|[\\/]samples[\\/]|[\\/]incidents[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <!-- Bad examples, which the tests of the architecture rules use. -->
    <property name="id" value="TellingName"/>
    <property name="files" value="[\\/]architecture[\\/]planted[\\/]"/>
  </module>
  <module name="SuppressionSingleFilter">
    <property name="id" value="NoSleep"/>
    <property name="files" value="^(?!.*[\\/]testkit[\\/]).*[\\/]src[\\/]main[\\/]"/>
  </module>
</module>
