<p:sp>
  <p:nvSpPr><p:cNvPr id="%1" name="%2"/><p:cNvSpPr/><p:nvPr>%3</p:nvPr></p:nvSpPr>
  <p:spPr>%4%5<a:ln w="%6">%7</a:ln></p:spPr>
  <p:txBody>
    <a:bodyPr wrap="square" lIns="%8" tIns="0" rIns="%8" bIns="0" anchor="ctr"><a:noAutofit/></a:bodyPr>
    <a:lstStyle/>
    %9
  </p:txBody>
</p:sp>
